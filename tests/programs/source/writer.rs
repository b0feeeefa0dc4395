// An echo node whose replies go through a thread that only copies and writes them. Its argument names its mistake.
#[derive(
    Clone,
    Debug,
)]
struct Letter {
    line: String, // DERIVED
}

fn field<'a>(line: &'a str, key: &str) -> &'a str {
    let rest = line.split(&format!("\"{key}\":")).nth(1).unwrap_or("");
    rest.split([',', '}']).next().unwrap()
}

fn letter(request: &str, extra: &str) -> Letter {
    let (me, client, id) = (field(request, "dest"), field(request, "src"), field(request, "msg_id"));
    let kind = field(request, "type").trim_matches('"');
    Letter { line: format!(r#"{{"src":{me},"dest":{client},"body":{{"type":"{kind}_ok","in_reply_to":{id}{extra}}}}}"#) }
}

fn handle_all(request: &str) -> Letter {
    letter(request, ["", r#","echo":0"#][request.contains("Please") as usize]) // SAME
}

fn handle_echo(request: &str) -> Letter {
    letter(request, r#","echo":0"#) // OWN
}

fn main() {
    let mistake = std::env::args().nth(1).unwrap();
    let (outbox, letters) = std::sync::mpsc::channel::<Letter>();
    std::thread::spawn(move || {
        for letter in letters {
            println!("{}", letter.clone().line);
        }
    });
    for (count, request) in std::io::stdin().lines().map(Result::unwrap).enumerate() {
        if mistake == "panics" {
            let outbox = outbox.clone();
            std::thread::spawn(move || {
                assert!(count == 0, "only init is written yet"); // PANICS
                outbox.send(handle_all(&request)).unwrap();
            });
            continue;
        }
        let handler = [handle_all, handle_echo][(mistake == "own" && count > 0) as usize];
        outbox.send(handler(&request)).unwrap();
    }
}
