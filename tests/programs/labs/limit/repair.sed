/= (helper.now, value)/d
/slot->since = node_now_ms/d
