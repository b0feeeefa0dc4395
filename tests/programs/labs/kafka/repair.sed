/^    cache\[key\] = new$/d
/== "cas_ok":/a\
            cache[key] = new
/json_object_set(cache, name, new);/d
/json_int_t offset = /a\
json_object_set(cache, name, new);
