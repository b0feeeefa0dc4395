/= (helper.now, value)/d
