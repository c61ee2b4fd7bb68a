"""MkDocs hooks that build a site from GitHub-flavored Markdown (see README.md)."""

import posixpath
import re
import subprocess
from collections import Counter
from fnmatch import fnmatch
from pathlib import Path
from urllib.parse import quote, unquote, urlsplit

from mkdocs.structure.files import File

ROOT = Path(__file__).resolve().parents[2]
ICON = ROOT / "sidecar/src/main/resources/io/paceline/sidecar/ui/icon.svg"
# The site's folder for the files outside docs/.
OUTSIDE = "repository/"
LINK = re.compile(r'(<(a|img|source)\b[^>]*?\b(?:href|src|srcset)=")([^"]+)')

# How often each anchor has occurred on the current page.
anchors = Counter()


def on_config(config):
    config.mdx_configs["toc"]["slugify"] = github_anchor


def on_files(files, config):
    """Adds the files outside docs/ and completes the navigation."""
    for path in source_files("*.md", ":!docs"):
        if (ROOT / path).exists():
            files.append(File.generated(config, OUTSIDE + path, abs_src_path=str(ROOT / path)))
    files.append(File.generated(config, "icon.svg", abs_src_path=str(ICON)))
    files.append(File.generated(config, "mermaid.min.js", abs_src_path=config.extra["mermaid"]))
    if config.extra["javadoc"]:
        javadoc = Path(config.extra["javadoc"])
        for file in javadoc.rglob("*"):
            # The Markdown files are the licenses of Javadoc's scripts, not pages.
            if file.is_file():
                uri = f"javadoc/{file.relative_to(javadoc)}" + (".txt" if file.suffix == ".md" else "")
                files.append(File.generated(config, uri, abs_src_path=str(file)))
    else:
        files.append(File.generated(config, "javadoc/index.html", content="This site was built without the Javadoc."))

    listed = set(entries(config.nav))
    index = files.get_file_from_path("index.md").content_string
    pages = [file.src_uri for file in files.documentation_pages() if file.src_uri not in listed]
    # Sort pages by their first link in the index. Unlinked pages sort last.
    config.nav = expand(config.nav, sorted(pages, key=lambda page: len(index.partition(f"]({page})")[0])))


def on_page_markdown(markdown, page, config, files):
    anchors.clear()
    # Keep module READMEs from crowding user pages out of search results.
    if page.file.src_uri not in entries(config.nav):
        page.meta["search"] = {"exclude": True}


def on_page_content(html, page, config, files):
    html = LINK.sub(lambda link: link[1] + site_link(link[3], link[2] != "a", page.file, config, files), html)
    html = re.sub(r"<td(.*?)>(.*?)</td>", lambda cell: table_cell(*cell.groups()), html)
    html = re.sub(r'<pre class="mermaid">[^<]*<code>[^<]*xychart[^<]*</code></pre>', r'<div class="chart">\g<0></div>', html)
    # Without this script, the theme would load Mermaid from a third party. It is large, so only pages with a diagram get it.
    if 'class="mermaid"' in html:
        html += f'<script src="{files.get_file_from_path("mermaid.min.js").url_relative_to(page.file)}"></script>'
    return html


def table_cell(attributes, html):
    if len(re.sub(r"<.*?>", "", html)) > 80 and "<br" not in html:
        attributes += ' class="prose"'
    # GitHub needs a backslash before each | in a table, even in code. Python-Markdown would show it.
    return f"<td{attributes}>" + html.replace(r"\|", "|") + "</td>"


def github_anchor(heading, separator):
    anchor = re.sub(r"[^\w\- ]", "", heading.lower()).replace(" ", separator)
    repeats = anchors[anchor]
    anchors[anchor] += 1
    return f"{anchor}-{repeats}" if repeats else anchor


def site_link(link, is_image, source, config, files):
    """Translates a link that is relative to the Markdown file in the repository."""
    url = urlsplit(link)
    if url.scheme or url.netloc or not url.path:
        return link
    target = (Path(source.abs_src_path).parent / unquote(url.path)).resolve()
    if not target.exists() or not target.is_relative_to(ROOT):
        return link  # MkDocs has translated it already, or lychee will report it.
    if (target / "README.md").exists():
        target /= "README.md"
    path = target.relative_to(ROOT).as_posix()
    fragment = f"#{url.fragment}" if url.fragment else ""

    file = files.get_file_from_path(path.removeprefix("docs/") if path.startswith("docs/") else OUTSIDE + path)
    if file:
        return file.url_relative_to(source) + fragment
    if is_image:
        copy = File.generated(config, OUTSIDE + path, abs_src_path=str(target))
    elif config.extra["repository"]:
        return posixpath.join(config.extra["repository"], "blob", *git("rev-parse", "HEAD"), quote(path)) + fragment
    else:
        text = "\n".join(source_files(path)) if target.is_dir() else target.read_text("utf-8")
        # Web servers hide names that begin with a dot. The byte order mark tells the browser the encoding.
        copy = File.generated(config, f"{OUTSIDE}{path}.txt".replace("/.", "/_"), content=text.encode("utf-8-sig"))
    if copy.src_uri not in files.src_uris:
        files.append(copy)
    return copy.url_relative_to(source)


def entries(nav):
    """The paths and patterns in a part of the navigation."""
    if isinstance(nav, str):
        return [nav]
    return [entry for part in (nav.values() if isinstance(nav, dict) else nav) for entry in entries(part)]


def expand(nav, pages):
    """Replaces each pattern in a part of the navigation with the matching pages."""
    if isinstance(nav, str):
        return nav
    if isinstance(nav, dict):
        return {title: expand(part, pages) for title, part in nav.items()}
    expanded = []
    for part in nav:
        is_pattern = isinstance(part, str) and "*" in part
        expanded += [page for page in pages if fnmatch(page, part)] if is_pattern else [expand(part, pages)]
    return expanded


def source_files(*patterns):
    return git("ls-files", "--cached", "--others", "--exclude-standard", *patterns)


def git(*arguments):
    return subprocess.check_output(["git", *arguments], cwd=ROOT, text=True).splitlines()
