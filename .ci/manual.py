"""A hook for MkDocs, which by itself serves only the files in docs/.

The manual also links to the README, the examples and source files. Each of these
becomes a page, so that the same link works in the repository and on the website.
"""

import os
import re
from pathlib import Path

from mkdocs.config.defaults import MkDocsConfig
from mkdocs.structure.files import File, Files

ROOT = Path(__file__).resolve().parent.parent
DOCS = ROOT / "docs"
RELATIVE_LINK = re.compile(r"(?<=]\()(?!\w+:)[^)#\s]+")
NOT_SEARCHED = "---\nsearch: {exclude: true}\nhide: [toc]\n---\n"


def address(path: Path) -> Path:
    """Returns where a file or folder of the repository is on the website."""
    if path == ROOT / "README.md":
        return Path("index.md")
    if path == DOCS / "README.md":
        return Path("contents.md")
    if path.is_dir():
        return address(path / "index.md")
    if path.is_relative_to(DOCS):
        return path.relative_to(DOCS)
    name = str(path.relative_to(ROOT)).lstrip(".").removesuffix(".md")
    return Path("source", name + ".md")


def markdown(path: Path) -> str:
    """Returns a page's own text, the list of a folder's files, or a file's code."""
    if path.suffix == ".md":
        return path.read_text("utf-8")
    title = f"{NOT_SEARCHED}# {path.relative_to(ROOT)}\n\n"
    if path.is_dir():
        names = sorted(child.name for child in path.glob("[!.]*"))
        return title + "".join(f"- [{name}]({path.name}/{name})\n" for name in names)
    return f"{title}````{path.suffix[1:]}\n{path.read_text('utf-8')}\n````\n"


def with_site_links(path: Path, pages: list[Path]) -> str:
    """Points a page's links at the website, and adds their targets to pages."""

    def replace(link: re.Match[str]) -> str:
        target = (path.parent / link[0]).resolve()
        if not target.exists():
            return link[0]  # MkDocs reports it.
        if (target / "README.md").exists():
            target /= "README.md"
        if target not in pages and target.suffix not in (".png", ".svg"):
            pages.append(target)
        return os.path.relpath(address(target), address(path).parent)

    return RELATIVE_LINK.sub(replace, markdown(path))


def on_files(files: Files, config: MkDocsConfig) -> None:
    pages = [ROOT / "README.md", *DOCS.rglob("*.md")]
    for original in files.documentation_pages():
        files.remove(original)
    for path in pages:  # The list grows as links are found.
        uri = str(address(path))
        files.append(File.generated(config, uri, content=with_site_links(path, pages)))
