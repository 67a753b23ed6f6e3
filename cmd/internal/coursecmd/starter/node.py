"""Your node. Read GUIDE.md, and run `cairn course test`. Print whatever you like."""
import hashlib
import json
import sys

# To debug, pass the file of events that a failed test names: python3 -m pdb node.py FILE
events = open(sys.argv[1]) if len(sys.argv) > 1 else sys.stdin
tip = ""


def sha256(data):
    return hashlib.sha256(data).digest()


def verify(key, digest, signature):
    """Asks Cairn whether a signature is valid (stage 8). All arguments are bytes."""
    print(json.dumps({"verify": {"key": key.hex(), "digest": digest.hex(), "signature": signature.hex()}}), flush=True)
    return json.loads(events.readline())["valid"]


def handle(event, send):
    """Handles one event. Append messages for your peers to the list send."""
    global tip
    if event["type"] == "start":
        genesis = bytes.fromhex(event["genesis"])
        tip = sha256(genesis).hex()  # stage 1: this is not the block's id yet


for line in iter(events.readline, ""):
    event, send = json.loads(line), []
    handle(event, send)
    print(json.dumps({"turn": event["turn"], "tip": tip, "send": send}), flush=True)
