/def has_swapped/a\
        if reply.get("code") == 0:\
            return request.answer({"type": "error", "code": 13})
/result = swap_total/a\
if (result == KV_TIMEOUT)\
return node_error_body(ERROR_CRASH, "the cas may have happened");
