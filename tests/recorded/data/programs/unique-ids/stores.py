"""Stores each number that it hands out."""
import helper

used = []


def generate(src, request):
    used.append(len(used))
    helper.store(used[-1])
    helper.reply(src, request, {"type": "generate_ok", "id": f"{helper.me}/{used[-1]}"})


helper.show(lambda: {"used": len(used)})
helper.run({"generate": generate}, used.extend)
