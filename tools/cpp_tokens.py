"""Splits C++ source into tokens, so that two versions of a file can be compared without their comments and layout."""
import re

TOKEN = re.compile(r"""
    (?P<comment> //(?:\\\n|[^\n])* | /\*.*?\*/ )
  | R"(?P<delimiter>[^ ()\\\n]*)\( .*? \)(?P=delimiter)"
  | "(?:\\.|[^"\\\n])*" | '(?:\\.|[^'\\\n])+'
  | \d(?:'\w|[\w.])* | (?:(?!R")\w)+
  | -> | :: | \+\+ | -- | && | \|\| | << | [-+*/%&|^<>=!]=
  | \\\n | \n | \S""", re.VERBOSE | re.DOTALL)
READ_BY_A_TOOL = re.compile(r"NOLINT\w*(?:\([^)]*\))?|clang-format o(?:n|ff)|^/\*\w+=?\*/$")


def tokens_of(source: str) -> list[str]:
    """The tokens that reach the compiler or a linter. The end of a line is a token only after a preprocessor directive."""
    tokens: list[str] = []
    in_directive = False
    for match in TOKEN.finditer(source):
        token = match[0]
        if match["comment"]:
            tokens += READ_BY_A_TOOL.findall(token)
            if token.startswith("//") and "\n" in token:
                tokens.append(token)  # A backslash at its end turns the next line into a comment.
        elif token == "\n":
            if in_directive:
                tokens.append(token)
            in_directive = False
        elif token != "\\\n":
            in_directive = in_directive or token == "#"
            tokens.append(token)
    return tokens
