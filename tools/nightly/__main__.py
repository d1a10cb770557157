import pathlib
import sys

from .command import main
from .rows import all_rows

ROOT = pathlib.Path(__file__).resolve().parents[2]
sys.exit(main(ROOT, all_rows(ROOT)))
