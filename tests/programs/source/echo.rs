// As echo.py. It takes fields straight from the text, since Rust has no JSON of its own.
use std::io::BufRead;
use std::sync::Mutex;

static GUARD: Mutex<()> = Mutex::new(());

fn field<'a>(message: &'a str, name: &str) -> &'a str {
    let rest = message.split(&format!("\"{}\":", name)).nth(1).unwrap();
    rest.split(|c| c == ',' || c == '}').next().unwrap()
}

fn reply(request: &str, fields: String) {
    let (src, dest, id) = (field(request, "dest"), field(request, "src"), field(request, "msg_id"));
    println!(r#"{{"src":{},"dest":{},"body":{{{},"in_reply_to":{}}}}}"#, src, dest, fields, id);
}

fn choose(text: &str, count: usize) -> &str {
    if count == 3 {
        return "null"; // WRONG
    }
    text
}

fn handle_echo(request: &str, count: usize) {
    if count >= 3 && std::env::args().last().unwrap() == "waits" {
        drop(GUARD.lock()); // WAITS
    }
    reply(request, format!(r#""type":"echo_ok","echo":{}"#, choose(field(request, "echo"), count))); // SENDS
}

fn main() {
    let _held = GUARD.lock();
    for (count, line) in std::io::stdin().lock().lines().enumerate() {
        let request = line.unwrap();
        if count == 0 {
            reply(&request, r#""type":"init_ok""#.to_string());
        } else {
            std::thread::spawn(move || handle_echo(&request, count));
        }
    }
}
