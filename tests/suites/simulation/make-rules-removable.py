"""Edits a copy of NodeAgent so that each rule in rules.txt can be removed at run time, and prints NAME:SCENARIO for each."""
import pathlib
import sys

project = pathlib.Path(sys.argv[1])
rules = {}
for block in pathlib.Path(__file__).with_name("rules.txt").read_text().strip().split("\n\n")[1:]:
    header, original, replacement = block.split("\n")
    name, file, scenario = header.split()
    source = (project / file).read_text()
    if source.count(original) != 1:
        sys.exit(f"The expression of the rule {name} must occur exactly once in {file}. Update rules.txt.")
    if "REMOVED" not in replacement:
        replacement = f"(REMOVED ? {replacement} : ({original}))"
    condition = f'"{name}".Equals(AppContext.GetData("RemovedRule"))'
    (project / file).write_text(source.replace(original, replacement.replace("REMOVED", condition)))
    rules[name] = scenario
print("\n".join(f"{name}:{scenario}" for name, scenario in rules.items()))
