#!/usr/bin/env -S python3 -B
# SPDX-License-Identifier: GPL-2.0
"""Copy the modules that a program needs, for a python3 in another place.

usage: modules.py PROGRAM LIB

LIB is where that python3 looks for them if PYTHONHOME is the directory above.
"""

import shutil
import sys
import sysconfig
from modulefinder import ModuleFinder
from pathlib import Path

ALWAYS = ("encodings.ascii", "encodings.utf_8", "site")
# What others import only for a part that the program does not use.
NEVER = ("asyncio", "ctypes", "doctest", "email", "http", "jsonschema",
         "multiprocessing", "pdb", "pydoc", "ssl", "unittest", "urllib", "xml")


def main() -> None:
    """Copy each module from the directory of sys.path that it is in."""
    program, lib = map(Path, sys.argv[1:])
    home = Path(sysconfig.get_path("stdlib"))
    roots = [home, *map(Path, sys.path[1:])]
    finder = ModuleFinder([str(program.parent), *sys.path[1:]], excludes=NEVER)
    finder.run_script(str(program))
    for name in ALWAYS:
        finder.import_hook(name)
    for module in finder.modules.values():
        path = Path(getattr(module, "__file__", None) or "/")
        root = next((r for r in roots if path.is_relative_to(r)), None)
        if root and path.suffix:
            to = lib / home.name / path.relative_to(root)
            to.parent.mkdir(parents=True, exist_ok=True)
            shutil.copy(path, to)


main()
