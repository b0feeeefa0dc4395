s/+ body\["delta"\]/+ abs(body["delta"])/
s/ + sum/ - sum/
s/down\[node_index(n)\] += delta/down[node_index(n)] += abs(delta)/
s/up\[i\] + down/up[i] - down/
