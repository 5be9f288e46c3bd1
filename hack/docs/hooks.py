# Copyright The Crosswatch Authors
# SPDX-License-Identifier: Apache-2.0

"""MkDocs hook that adapts pages written for GitHub to the site."""

import logging
import os
import posixpath
import re

log = logging.getLogger("mkdocs.hooks")

LINK = re.compile(r"\]\((\.\./[^)#\s]*)(#[^)]*)?\)")
ITEM = re.compile(r" *([*-]|\d+\.) +")


def on_page_markdown(markdown, page, config, **_):
    """Rewrites a page before MkDocs renders it."""
    return indent_lists(unescape_pipes(link_to_repository(markdown, page, config)))


def link_to_repository(markdown, page, config):
    """Points links to files outside docs at the repository, because the site lacks those files."""

    def rewrite(link):
        path = posixpath.normpath(posixpath.join("docs", posixpath.dirname(page.file.src_uri), link[1]))
        if path.startswith("docs/"):
            return link[0]
        file = os.path.join(os.path.dirname(config.config_file_path), path)
        if not os.path.exists(file):
            log.warning("%s links to %s, which does not exist", page.file.src_uri, path)
        view = "tree" if os.path.isdir(file) else "blob"
        return f"]({config.repo_url}/{view}/main/{path}{link[2] or ''})"

    return LINK.sub(rewrite, markdown)


def unescape_pipes(markdown):
    """Removes the backslash that GitHub needs before a pipe in a table's code span."""
    rows = markdown.split("\n")
    unescape = lambda span: span[0].replace("\\|", "|")
    return "\n".join(re.sub(r"`[^`]*`", unescape, row) if row.startswith("|") else row for row in rows)


def indent_lists(markdown):
    """Indents the content of list items by four spaces per level, as Python-Markdown requires.

    GitHub only requires the content to align with the item's text.
    """
    lines = []
    columns = []  # the column of the text of each open item
    fenced = False
    for line in markdown.split("\n"):
        if not line.strip():
            lines.append(line)
            continue
        indent = len(line) - len(line.lstrip())
        while not fenced and columns and indent < columns[-1]:
            columns.pop()
        item = not fenced and ITEM.match(line)
        # Python-Markdown would take an item that directly follows a paragraph for part of it.
        if item and lines and lines[-1].strip() and needs_blank_line(lines, len(columns)):
            lines.append("")
        lines.append("    " * len(columns) + line[columns[-1] :] if columns else line)
        if item:
            columns.append(item.end())
        if line.lstrip().startswith("```"):
            fenced = not fenced
    return "\n".join(lines)


def needs_blank_line(lines, depth):
    """Reports whether an item follows a paragraph, as opposed to the text of another item."""
    start = len(lines)
    while start > 0 and lines[start - 1].strip():
        start -= 1
    first = lines[start]
    return not ITEM.match(first) or len(first) - len(first.lstrip()) > 4 * depth
