"""The parts that the tests in Python share. ../README.md gives an overview.

Several virtual environments import this package, so it uses only the standard library.
"""
from pathlib import Path

ROOT = Path(__file__).resolve().parents[2]
TOOLS = ROOT / "target/tools"
