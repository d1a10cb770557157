"""The mistakes that tools/mutate puts back name text of the sources: whoever changes that text corrects the list with it."""
import json
import pathlib
import re
import unittest

ROOT = pathlib.Path(__file__).resolve().parents[2]


class MutationLists(unittest.TestCase):
    def test_every_mistake_has_its_place(self):
        for path in sorted(ROOT.glob("test/mutations/*.json")):
            for mutation in json.loads(path.read_text())["mutations"]:
                with self.subTest(path.name, mistake=mutation["mistake"]):
                    self.assertEqual((ROOT / mutation["file"]).read_text().count(mutation["old"]), 1)
                    self.assertNotEqual(mutation["old"], mutation["new"])

    def test_every_recorded_case_exists(self):
        sources = re.sub(r'"\s*\n\s*"', "", "".join(path.read_text() for path in ROOT.glob("test/**/*.cpp"))).replace('\\"', '"')
        for path in sorted(ROOT.glob("test/mutations/*.json")):
            for mutation in json.loads(path.read_text())["mutations"]:
                with self.subTest(path.name, mistake=mutation["mistake"]):
                    self.assertTrue(f'"{mutation.get("caught_by", "")}"' in sources, "caught_by names no case: tools/mutate --write records one")


if __name__ == "__main__":
    unittest.main()
