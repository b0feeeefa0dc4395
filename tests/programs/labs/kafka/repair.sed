/^    cache\[key\] = new$/d
/== "cas_ok":/a\
            cache[key] = new
