"""A scenario of the benchmark, and the bars that its values must meet."""
import collections.abc
import math
import operator
import typing

RELATIONS = {"at most": operator.le, "at least": operator.ge, "below": operator.lt, "above": operator.gt, "exactly": operator.eq}


class Bar(typing.NamedTuple):
    what: str
    relation: str = "exactly"
    limit: float = 0

    def is_met(self, value):
        """A value that is missing or no number misses its bar: a scenario that did not come so far has shown nothing."""
        return type(value) in (int, float) and math.isfinite(value) and RELATIONS[self.relation](value, self.limit)

    def __str__(self):
        return f"{self.what}: {self.relation} {self.limit:g}"


class Scenario(typing.NamedTuple):
    title: str
    run: collections.abc.Callable  # gets a Bench, and sets its `values` by the keys of the bars
    limit_seconds: int
    bars: dict[str, Bar]
