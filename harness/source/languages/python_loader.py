"""This is sitecustomize. It loads the probe, and hides that from the program as far as it can.

Each import reads the clock, and under the tracer each reading adds a nanosecond. So eddy forgets the readings of the
probe, and the program imports the same modules anew.
"""
import os
import sys

EDDY = 0x7EDD0000

os.write(EDDY, b'["aside"]')
modules = set(sys.modules)
probe = __import__("python_probe")
probe.begin()
for name in set(sys.modules) - modules:
    del sys.modules[name]
os.write(EDDY, b'["back", 1]')

# Importing this module has taken as many readings as importing an empty one does.
os.write(EDDY, b'["aside"]')
__import__("python_empty")
os.write(EDDY, b'["back", 2]')

sys.path[:] = [folder for folder in sys.path if folder != os.path.dirname(__file__)]
loader = sys.modules.pop(__name__)
try:
    __import__(__name__)  # the system's own
except ImportError:
    sys.modules[__name__] = loader
sys.settrace(probe.trace)
