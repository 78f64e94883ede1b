#!/usr/bin/python3 -B
# SPDX-License-Identifier: GPL-2.0
"""Find references to documentation that lead nowhere.

usage: links.py ROOT FILE...

ROOT is a directory into which paxos was installed with PREFIX=/usr. In Markdown files, relative
links and their anchors must resolve. In all files, paths in /usr/share/doc/paxos must exist in ROOT.
"""
import re
import sys
from collections import Counter
from collections.abc import Iterator
from pathlib import Path
from urllib.parse import unquote, urlsplit

Findings = Iterator[tuple[int, str]]

BLOCK = re.compile(r"^ *```.*?^ *```|<!--.*?-->", re.M | re.S)
CODE = re.compile(r"`[^`]*`")
HEADING = re.compile(r"^#+ +(.*)", re.M)
LINK = re.compile(r"(?:\]\(|^\[[^]\n]+\]: +)([^)\s]+)", re.M)
INSTALLED = re.compile(r"/(usr/share/doc/paxos/[\w./-]*\w)")


def without(pattern: re.Pattern[str], text: str) -> str:
    """Remove the matches, but keep the line numbers."""
    return pattern.sub(lambda match: "\n" * match[0].count("\n"), text)


def matches(pattern: re.Pattern[str], text: str) -> Findings:
    for match in pattern.finditer(text):
        yield text.count("\n", 0, match.start()) + 1, match[1]


def anchors(page: Path) -> Iterator[str]:
    """The anchors of a page's headings, as GitHub names them."""
    seen: Counter[str] = Counter()
    for heading in HEADING.findall(without(BLOCK, page.read_text("utf-8"))):
        name = re.sub(r"\]\([^)]*\)|[^\w -]", "", heading.lower()).replace(" ", "-")
        yield f"{name}-{seen[name]}" if seen[name] else name
        seen[name] += 1


def dead_references(root: Path, page: Path) -> Findings:
    text = page.read_text("utf-8")
    for line, path in matches(INSTALLED, text.replace("\\-", "-")):     # roff's hyphen
        if not (root / path).exists():
            yield line, f"/{path} is not installed"
    if page.suffix != ".md":
        return
    for line, link in matches(LINK, without(CODE, without(BLOCK, text))):
        url = urlsplit(link)
        if url.scheme:
            continue
        target = page.parent / unquote(url.path) if url.path else page
        if not target.exists():
            yield line, f"{link}: no such file"
        elif url.fragment and (target.suffix != ".md" or url.fragment not in anchors(target)):
            yield line, f"{link}: no such heading"


def main() -> int:
    if len(sys.argv) < 3:
        sys.exit(__doc__)
    root, *pages = map(Path, sys.argv[1:])
    status = 0
    for page in pages:
        for line, problem in dead_references(root, page):
            print(f"{page}:{line}: {problem}")
            status = 1
    return status


if __name__ == "__main__":
    sys.exit(main())
