"""Hands functions with names to unittest, and prints the lines that tests/scripts/parts.sh counts."""

import re
import sys
import unittest


class NamedTest(unittest.FunctionTestCase):
    def __init__(self, name, function):
        super().__init__(function)
        self.name = name

    def __str__(self):
        return self.name

    def shortDescription(self):
        return None


def run_named(tests, pattern):
    """Runs each pair of a name and a function whose name matches the regular expression. Returns the exit status."""
    suite = unittest.TestSuite(NamedTest(name, function) for name, function in tests if re.search(pattern, name))
    result = unittest.TextTestRunner(sys.stdout, verbosity=2, warnings="ignore").run(suite)
    failures = result.failures + result.errors
    for test, reason in result.skipped:
        print(f"skipped {test}: {reason}")
    for test, _ in failures:
        print(f"FAILED  {test}")
    print(f"{result.testsRun - len(failures) - len(result.skipped)} passed, {len(failures)} failed")
    return 0 if result.wasSuccessful() and result.testsRun > 0 else 1
