"""Builds a site with MkDocs from README.md and all files to which it leads. Run it in the project's root.

usage: build_site.py DIRECTORY
"""

import json
import os
import re
import shutil
import subprocess
import sys
import tempfile
from pathlib import Path

LINK = re.compile(r"\[([^\]\n]*)\]\((?!\w+:)([^)#\s]*)(?:#([^)\s]*))?\)")
CODE_BLOCK = re.compile(r"(?ms)(^ *```.*?^ *```)")
# GitHub begins a list or a table after any line. MkDocs needs an empty line before it.
BEFORE_LIST = re.compile(r"(?m)^(?!- |\d+\. |\|| )(.+\n)(?=- |1\. |\|)")


def navigation():
    """Returns the sections of docs/README.md with their links."""
    return [{"Conclave": "README.md"}] + [
        {section.splitlines()[0]: [{title: os.path.normpath(f"docs/{path}")} for title, path, _ in LINK.findall(section)]}
        for section in Path("docs/README.md").read_text().split("\n## ")[1:]]


def anchors_of(page):
    headings = re.findall(r"(?m)^#+ (.*)", CODE_BLOCK.sub("", page.read_text()))
    return {re.sub(r"[^\w -]", "", heading).lower().replace(" ", "-") for heading in headings}


class Pages:
    """Copies pages into a directory for MkDocs, together with the files to which they link."""

    def __init__(self, directory):
        self._directory, self._copied, self.broken_links = directory, set(), []

    def add(self, path):
        """Returns the name of the copy. Source files become pages, because browsers would only download them."""
        name = path if path.suffix in (".md", ".png", ".svg") else Path(f"{path}.md")
        if name in self._copied:
            return name
        self._copied.add(name)
        copy = self._directory / name
        copy.parent.mkdir(parents=True, exist_ok=True)
        if name != path:
            copy.write_text(f"# {path}\n\n````\n{path.read_text()}\n````\n")
        elif path.suffix == ".md":
            parts = CODE_BLOCK.split(path.read_text())
            parts[::2] = [LINK.sub(lambda link: self._follow(path, *link.groups()), BEFORE_LIST.sub(r"\1\n", text))
                          for text in parts[::2]]
            copy.write_text("".join(parts))
        else:
            shutil.copyfile(path, copy)
        return name

    def _follow(self, page, title, relative, anchor):
        target = Path(os.path.normpath(page.parent / relative)) if relative else page
        if (target / "README.md").exists():
            target /= "README.md"
        if not target.exists() or (anchor and anchor not in anchors_of(target)):
            self.broken_links.append(f"{page}: {relative}#{anchor or ''}")
        if not target.is_file():
            return title
        return f"[{title}]({os.path.relpath(self.add(target), page.parent)}{'#' + anchor if anchor else ''})"


def add_missing_scripts(site):
    """The pages of Debian 12's theme load two scripts that its package lacks."""
    wanted = site / re.search(r'js/jquery[^"]*', (site / "index.html").read_text())[0]
    if not wanted.exists():
        shutil.copyfile(next(site.glob("js/jquery*")), wanted)
    (site / "js/theme_extra.js").touch()


def search_without_history(site):
    """Old decisions and the changelog would hide the guides among the results."""
    path = site / "search/search_index.json"
    index = json.loads(path.read_text())
    index["docs"] = [it for it in index["docs"] if not it["location"].startswith(("docs/decisions/0", "CHANGELOG"))]
    path.write_text(json.dumps(index))


def main(site):
    with tempfile.TemporaryDirectory() as work:
        pages = Pages(Path(work, "docs"))
        pages.add(Path("README.md"))
        if pages.broken_links:
            sys.exit("\n".join(["these links lead nowhere:", *pages.broken_links]))
        Path(work, "docs/site.css").write_text("table { margin-bottom: 1.5em; } td, th { padding: 0.4em; }\n")
        # JSON is valid YAML. Highlighting would load a script from another server.
        Path(work, "mkdocs.yml").write_text(json.dumps({
            "site_name": "Conclave", "site_dir": site, "nav": navigation(), "use_directory_urls": False,
            "theme": {"name": "readthedocs", "highlightjs": False}, "extra_css": ["site.css"],
            "markdown_extensions": ["pymdownx.superfences"]}))
        result = subprocess.run(["/usr/bin/mkdocs", "build", "--strict"], cwd=work, capture_output=True, text=True)
        if result.returncode != 0:
            sys.exit(result.stderr)
    add_missing_scripts(Path(site))
    search_without_history(Path(site))


if __name__ == "__main__":
    main(*sys.argv[1:])
