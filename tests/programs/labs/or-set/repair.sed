s/+ body\["delta"\]/+ abs(body["delta"])/
s/ + sum/ - sum/
