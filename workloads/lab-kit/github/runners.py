"""runners.py MARKS.JSON: hands the marks of a class of one to GitHub Classroom's reporter.

The reporter reads a variable ID_RESULTS, with JSON in base64, for each id in its input `runners`. Its table gives a
runner's max_score for a test that has passed, and ignores the test's score. So each stage is a runner of its own, and
the points that a hint has cost are another one.
"""
import base64
import json
import os
import sys
from typing import Any


def encode(name: str, possible: int, earned: bool, fails_job: bool, message: str) -> str:
    """Returns the results of a runner with one test, which earns all of its points or none."""
    test = {
        "name": name,
        "status": "pass" if earned else "fail",
        "score": possible if earned else 0,
        "message": message,
        "line_no": 0,
    }
    results = {"version": 1, "status": "fail" if fails_job else "pass", "max_score": possible, "tests": [test]}
    return base64.b64encode(json.dumps(results).encode()).decode()


def runners_of(stage: dict[str, Any]) -> dict[str, str]:
    """Returns the results of a stage's runners, by their ids."""
    runner, name = f"stage{stage['stage']}", f"{stage['stage']} {stage['title']}"
    passed = stage["outcome"] == "passed"
    cost = stage["possible"] - stage["points"] if passed else 0
    found = {runner: encode(name, stage["possible"] - cost, passed, not passed, stage.get("reason", ""))}
    if cost > 0:
        found[f"{runner}hint"] = encode(f"{name}, without the last hint", cost, False, False, "")
    return found


with open(sys.argv[1], encoding="utf-8") as marks:
    (student,) = json.load(marks)
runners = {runner: results for stage in student["stages"] for runner, results in runners_of(stage).items()}
with open(os.environ["GITHUB_ENV"], "a") as variables:
    variables.writelines(f"{runner.upper()}_RESULTS={results}\n" for runner, results in runners.items())
with open(os.environ["GITHUB_OUTPUT"], "a") as outputs:
    outputs.write(f"runners={','.join(runners)}\n")
