"""Parses the definitions of Kafka's messages. common/data/kafka/README.md describes their language."""

import dataclasses
import os
import re

INTEGERS = ("int8", "int16", "uint16", "int32", "int64")
PRIMITIVES = (*INTEGERS, "float64", "bool", "error_code", "topic_id", "directory_id", "string",
              "bytes", "records")


class DefinitionError(Exception):
    """A mistake in a definition."""


@dataclasses.dataclass
class Field:
    name: str
    type: str  # One of PRIMITIVES, or the name of a struct of the same message.
    is_array: bool
    versions: range
    nullable: range  # The versions that allow null.
    tag: int | None
    default: str | None
    comment: list[str]

    @property
    def is_struct(self):
        return self.type not in PRIMITIVES


@dataclasses.dataclass
class Message:
    name: str
    fields: list[Field]
    # The fields of each nested struct. A struct comes after the structs that it contains.
    structs: dict[str, list[Field]]


@dataclasses.dataclass
class Definition:
    stem: str  # The name of the file without its extension.
    name: str
    key: int | None  # None for embedded messages.
    versions: range
    flexible: range
    comment: list[str]
    messages: list[Message]


@dataclasses.dataclass
class _Line:
    number: int
    words: list[str]
    comment: list[str]
    children: list

    def require(self, condition, problem):
        if not condition:
            raise DefinitionError(f"{self.number}: {problem}")

    def options(self, allowed):
        """Returns the words after the first two as a dictionary."""
        options = dict(word.partition("=")[::2] for word in self.words[2:])
        self.require(len(options) == len(self.words[2:]), "an option appears twice")
        for name in options:
            self.require(name in allowed, f"unknown option '{name}'; use {', '.join(allowed)}")
        return options

    def versions(self, text, within):
        """Parses "3", "3-7" or "3+"."""
        match = re.fullmatch(r"(\d+)(?:-(\d+)|(\+))?", text)
        self.require(match, f"'{text}' is not a range of versions such as 3, 3-7 or 3+")
        first = int(match[1])
        last = within[-1] if match[3] else int(match[2] or first)
        self.require(within[0] <= first <= last <= within[-1],
                     f"the versions {text} are not within {within[0]}-{within[-1]}")
        return range(first, last + 1)


def _outline(text):
    """Returns the lines without indentation. Each has the lines below it as children."""
    levels = [[]]
    comment = []
    for number, raw in enumerate(text.splitlines(), 1):
        content = raw.lstrip(" ")
        if content.startswith("#"):
            comment.append(content[1:].strip())
        elif content:
            line = _Line(number, content.split(), comment, [])
            comment = []
            depth, odd = divmod(len(raw) - len(content), 2)
            line.require(not odd and depth < len(levels), "indent each level by two spaces")
            levels[depth].append(line)
            levels[depth + 1:] = [line.children]
    return levels[0]


def _check_default(line, field):
    if field.nullable:
        pattern = "empty" if field.is_array or not field.is_struct else None
    elif field.is_array:
        pattern = None
    elif field.type in INTEGERS:
        pattern = r"-?\d+|min|max"
    else:
        pattern = "true" if field.type == "bool" else None
    line.require(field.default is None or pattern and re.fullmatch(pattern, field.default),
                 f"{field.name} cannot have the default '{field.default}'")


def _field(line, definition):
    line.require(len(line.words) >= 2, "a field needs a name and a type")
    name, type_name = line.words[:2]
    options = line.options(("versions", "nullable", "tag", "default"))
    every = definition.versions
    versions = line.versions(options["versions"], every) if "versions" in options else every
    nullable = range(0)
    if "nullable" in options:
        nullable = line.versions(options["nullable"], versions) if options["nullable"] else versions
    line.require(options.get("tag", "0").isdigit(), "a tag must be a number")
    field = Field(name, type_name.removeprefix("[]"), type_name.startswith("[]"), versions, nullable,
                  int(options["tag"]) if "tag" in options else None, options.get("default"),
                  line.comment)
    line.require(not nullable or field.is_array or field.is_struct or
                 field.type in ("string", "bytes"), f"{name} has a type that cannot be null")
    line.require(field.tag is None or versions[0] in definition.flexible,
                 f"{name} has a tag, so all its versions must be flexible")
    _check_default(line, field)
    return field


def _fields(parent, definition, structs):
    """Parses the children of `parent`, and adds the structs that they define to `structs`."""
    fields = []
    for line in parent.children:
        field = _field(line, definition)
        for other in fields:
            line.require(field.name != other.name, f"there is already a field {field.name}")
            line.require(field.tag is None or field.tag != other.tag, f"{other.name} has this tag")
        if line.children:
            line.require(field.type[:1].isupper(), "the name of a struct begins with a capital")
            members = _fields(line, definition, structs)
            line.require(field.type not in structs, f"{field.type} is already defined")
            structs[field.type] = members
        line.require(not field.is_struct or field.type in structs, f"unknown type '{field.type}'")
        fields.append(field)
    return fields


def parse(stem, text):
    """Returns the Definition in `text`. Raises DefinitionError, which begins with a line number."""
    head, *sections = _outline(text) or [_Line(1, [], [], [])]
    head.require(len(head.words) >= 2 and head.words[0] in ("api", "embedded"),
                 "a definition begins with 'api NAME' or 'embedded NAME'")
    is_api = head.words[0] == "api"
    options = head.options(("key", "versions", "flexible") if is_api else ("versions",))
    versions = head.versions(options.get("versions", ""), range(2**15))
    flexible = head.versions(options["flexible"], versions) if "flexible" in options else range(0)
    if is_api:
        head.require(options.get("key", "").isdigit(), "an API needs key=NUMBER")
        head.require([line.words for line in sections] == [["request"], ["response"]],
                     "an API has the sections 'request' and 'response'")
    definition = Definition(stem, head.words[1], int(options["key"]) if is_api else None, versions,
                            flexible, head.comment, [])
    for section in sections:
        structs = {}
        fields = _fields(section, definition, structs)
        definition.messages.append(
            Message(definition.name + section.words[0].capitalize(), fields, structs))
    return definition


def read_definition(path):
    with open(path, encoding="utf-8") as file:
        try:
            return parse(os.path.splitext(os.path.basename(path))[0], file.read())
        except DefinitionError as error:
            raise DefinitionError(f"{path}:{error}") from None


def read_table(path):
    """Reads lines with a number and a name into a dictionary."""
    with open(path, encoding="utf-8") as file:
        rows = [line.split() for line in file if not line.startswith("#")]
    return {int(number): name for number, name in rows}
