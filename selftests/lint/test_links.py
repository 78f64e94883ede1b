#!/usr/bin/python3 -B
# SPDX-License-Identifier: GPL-2.0
"""links.py reports exactly the lines that are marked as dead. Prints TAP."""
import sys
import tempfile
from pathlib import Path

from links import dead_references

PAGE = r"""
# The log's `size`
## Twice
## Twice
```
# comment
[code](gone.md)
```
`call[0](gone)` <!-- [comment](gone.md) --> [remote](https://example.org/gone#gone)
[here](#the-logs-size) [second](a-page.md#twice-1) [directory](..)
[third](a-page.md#twice-2)          dead
[no heading](#comment)              dead
![picture](gone.svg)                dead
[`two`
lines](gone.md#twice)               dead
[label]: gone.md                    dead
See /usr/share/doc/paxos/a\-page.md.
`/usr/share/doc/paxos/gone.md`      dead
"""

with tempfile.TemporaryDirectory() as root:
    page = Path(root, "usr/share/doc/paxos/a-page.md")
    page.parent.mkdir(parents=True)
    page.write_text(PAGE)
    found = sorted(line for line, _ in dead_references(Path(root), page))
marked = [number for number, line in enumerate(PAGE.splitlines(), 1) if line.endswith("dead")]
print("1..1")
print("ok 1 dead links" if found == marked else f"not ok 1 dead links: {found}, not {marked}")
sys.exit(found != marked)
