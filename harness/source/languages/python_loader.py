"""This is sitecustomize. It loads the probe, and hides that from the program as far as it can.

Each import reads the clock, and under the tracer each reading adds a nanosecond. So eddy forgets the readings of the
probe, and the program imports the same modules anew. From Python 3.11 on, a few readings may remain.
"""
import os
import sys

EDDY = 0x7EDD0000

os.write(EDDY, b'["aside"]')
modules = set(sys.modules)
__import__("python_probe").begin()
sys.path[:] = [folder for folder in sys.path if folder != os.path.dirname(__file__)]
hidden = __import__("importlib.machinery").machinery.PathFinder.find_spec(__name__)  # the system's own
code = hidden.loader.get_code(__name__) if hidden else ""
for name in set(sys.modules) - modules - {"_collections"}:  # from 3.12 on, a new one has another class deque
    del sys.modules[name]
os.write(EDDY, b'["back"]')
exec(code, {"__name__": __name__, "__file__": hidden and hidden.origin})
