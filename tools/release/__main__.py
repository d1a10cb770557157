import pathlib
import sys

from .command import main

sys.exit(main(pathlib.Path(__file__).resolve().parents[2]))
