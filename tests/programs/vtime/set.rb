#!/usr/bin/env ruby
# A g-set with a thread that gossips. That shows the time, random numbers and hashes.
require 'json'

$stdout.sync = true
elements = []

def post(src, dest, body) = $stdout.write(JSON.generate({ src: src, dest: dest, body: body }) + "\n")

$stdin.each_line do |line|
  src, me, body = JSON.parse(line).values_at('src', 'dest', 'body')
  elements |= [*body['element'], *body['elements']]
  if body['type'] == 'init'
    Thread.new do
      loop do
        sleep 0.2
        post me, body['node_ids'].sample, { type: 'gossip', elements: elements, noise: [Time.now.to_f, me.hash, $$] }
      end
    end
  end
  value = elements if body['type'] == 'read'
  post me, src, { type: "#{body['type']}_ok", in_reply_to: body['msg_id'], value: value }.compact if body['msg_id']
end
