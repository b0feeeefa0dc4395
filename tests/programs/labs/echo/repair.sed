s/f"ticket /f"{src} /
s/"ticket %d", /"%s %d", m->src, /
