"""Edits a copy of NodeAgent so that each rule in rules.txt can be removed at run time, and prints the names of the rules."""
import pathlib
import sys

project = pathlib.Path(sys.argv[1])
for block in pathlib.Path(__file__).with_name("rules.txt").read_text().strip().split("\n\n")[1:]:
    header, original, replacement = block.split("\n")
    name, file = header.split()
    source = (project / file).read_text()
    if source.count(original) != 1:
        sys.exit(f"The expression of the rule {name} must occur exactly once in {file}. Update rules.txt.")
    if "REMOVED" not in replacement:
        replacement = f"(REMOVED ? {replacement} : ({original}))"
    condition = f'"{name}".Equals(AppContext.GetData("RemovedRule"))'
    (project / file).write_text(source.replace(original, replacement.replace("REMOVED", condition)))
    print(name)
