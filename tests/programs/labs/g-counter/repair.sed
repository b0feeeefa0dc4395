/def has_swapped/a\
        if reply.get("code") == 0:\
            return request.answer({"type": "error", "code": 13})
