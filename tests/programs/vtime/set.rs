// A g-set with two threads and a channel. Its gossip shows the time and the order of hash tables.
use std::collections::HashSet;
use std::io::BufRead;
use std::sync::mpsc::{channel, RecvTimeoutError};
use std::time::{Duration, Instant, UNIX_EPOCH};

/// The value of a key in compact JSON, or the items of its array, without quotes.
fn field(line: &str, key: &str) -> Vec<String> {
    let rest = line.split(&format!("\"{}\":", key)).nth(1).unwrap_or("");
    let text = if rest.starts_with('[') { rest[1..].split(']').next() } else { rest.split(&[',', '}'][..]).next() };
    text.unwrap().split_terminator(',').map(|item| item.replace('"', "")).collect()
}

fn send(src: &str, dest: &str, body: String) {
    println!(r#"{{"src":"{}","dest":"{}","body":{{{}}}}}"#, src, dest, body);
}

fn main() {
    let (sender, inbox) = channel();
    std::thread::spawn(move || std::io::stdin().lock().lines().try_for_each(|line| sender.send(line.unwrap())));
    let (mut elements, mut me, mut nodes, mut due) = (HashSet::new(), String::new(), vec![], Instant::now());
    loop {
        let all = elements.iter().cloned().collect::<Vec<String>>().join(",");
        match inbox.recv_timeout(due.saturating_duration_since(Instant::now())) {
            Ok(line) => {
                let kind = field(&line, "type").concat();
                me = field(&line, "dest").concat();
                nodes.extend(field(&line, "node_ids"));
                elements.extend([field(&line, "element"), field(&line, "elements")].concat());
                let value = if kind == "read" { format!(r#","value":[{}]"#, all) } else { String::new() };
                for id in field(&line, "msg_id") {
                    send(&me, &field(&line, "src")[0], format!(r#""type":"{}_ok","in_reply_to":{}{}"#, kind, id, value));
                }
            }
            Err(RecvTimeoutError::Timeout) => {
                due += Duration::from_millis(200);
                if let Some(peer) = nodes.iter().collect::<HashSet<_>>().iter().next() {
                    let now = UNIX_EPOCH.elapsed().unwrap().as_nanos();
                    send(&me, peer, format!(r#""type":"gossip","elements":[{}],"noise":{}"#, all, now));
                }
            }
            Err(_) => return,
        }
    }
}
