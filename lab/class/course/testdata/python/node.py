"""A complete node for `cairn course`, with a copy of the coins for each block. It asks Cairn to verify signatures."""
import hashlib
import json
import struct
import sys

events = open(sys.argv[1]) if len(sys.argv) > 1 else sys.stdin


class Invalid(Exception):
    pass


def need(condition, rule):
    if not condition:
        raise Invalid(rule)


def sha256(data):
    return hashlib.sha256(data).digest()


def hash2(data):
    return sha256(sha256(data))


def shown(id):
    return id[::-1].hex()


def verify(key, digest, signature):
    print(json.dumps({"verify": {"key": key.hex(), "digest": digest.hex(), "signature": signature.hex()}}), flush=True)
    return json.loads(events.readline())["valid"]


# Bytes

class Reader:
    def __init__(self, raw):
        self.raw, self.at = raw, 0

    def take(self, n):
        need(self.at + n <= len(self.raw), "malformed")
        self.at += n
        return self.raw[self.at - n:self.at]

    def int(self, n):
        return int.from_bytes(self.take(n), "little")

    def varint(self):
        first = self.int(1)
        return first if first < 253 else self.int(2 << first - 253)

    def end(self):
        need(self.at == len(self.raw), "malformed")


def varint(n):
    return bytes([n]) if n < 253 else b"\xfd" + struct.pack("<H", n) if n < 65536 else b"\xfe" + struct.pack("<I", n)


class Tx:
    def __init__(self, r, coinbase=False):
        start, self.inputs, cuts = r.at, [], []
        need(r.int(1) == (2 if coinbase else 1), "malformed")
        if coinbase:
            self.height = r.varint()
            r.take(r.varint())
        else:
            for _ in range(r.varint()):
                self.inputs.append(((r.take(32), r.int(4)), r.int(8), r.take(32), r.take(64)))
                cuts.append(r.at - start)
        self.outputs = [(r.int(8), r.take(32)) for _ in range(r.varint())]
        r.take(r.varint())
        self.raw = self.unsigned = r.raw[start:r.at]
        for end in reversed(cuts):
            self.unsigned = self.unsigned[:end - 64] + self.unsigned[end:]
        self.id, self.coinbase = hash2(self.raw), coinbase
        self.paid = sum(value for value, _ in self.outputs)
        self.fee = sum(value for _, value, _, _ in self.inputs) - self.paid

    def check(self):
        need(all(value > 0 for value, _ in self.outputs), "bad-txns-vout-zero")
        need(self.paid < 2**63, "bad-txns-vout-toolarge")
        if self.coinbase:
            return
        need(self.inputs and self.outputs, "bad-txns-vin-empty or -vout-empty")
        need(self.fee >= 0, "bad-txns-in-belowout")
        tag = sha256(b"cairn/tx")
        digest = sha256(tag + tag + genesis.id + self.unsigned)
        for _, _, owner, signature in self.inputs:
            need(verify(owner, digest, signature), "bad-txns-signature")

    def apply(self, coins, height):
        """Changes coins, or raises Invalid and changes nothing."""
        need(len({at for at, _, _, _ in self.inputs}) == len(self.inputs), "bad-txns-inputs-duplicate")
        for at, value, owner, _ in self.inputs:
            need(at in coins, "bad-txns-inputs-missingorspent")
            need(coins[at][:2] == (value, owner), "bad-txns-input-mismatch")
            need(height >= coins[at][2], "bad-txns-premature-spend-of-coinbase")
        for at, _, _, _ in self.inputs:
            coins.pop(at, None)
        for i, (value, owner) in enumerate(self.outputs):
            coins[self.id, i] = value, owner, height + net["maturity"] if self.coinbase else 0


def merkle(ids):
    while len(ids) > 1:
        ids = ids + ids[-1:] * (len(ids) % 2)
        ids = [hash2(ids[i] + ids[i + 1]) for i in range(0, len(ids), 2)]
    return ids[0]


# Rules

def target(bits):
    return (bits & 0x7fffff) * 256 ** (bits >> 24) >> 24


def next_bits(parent):
    if parent.height < 2:
        return parent.bits
    gap = min(parent.time - parent.parent.time, net["spacing"] + net["half_life"])
    exponent = int((gap - net["spacing"]) * 65536 / net["half_life"])
    whole, f = divmod(exponent, 65536)
    factor = 65536 + ((195766423245049 * f + 971821376 * f**2 + 5127 * f**3 + 2**47) >> 48)
    new = min(target(parent.bits) * factor >> 16 - whole, target(int(net["easiest"], 16)))
    size = (new.bit_length() + 8) // 8
    return size << 24 | new >> 8 * (size - 3)


class Block:
    def __init__(self, raw):
        r = Reader(raw)
        self.raw, self.id = raw, hash2(raw[:80])
        self.version, self.prev, self.root, self.time, self.bits, _ = struct.unpack("<I32s32sIII", r.take(80))
        count = r.varint()
        need(count > 0, "malformed")
        self.txs = [Tx(r, coinbase=i == 0) for i in range(count)]
        r.end()

    def check(self):
        """Checks the rules that need no parent."""
        need(self.version & 0xe0001fff == 1, "bad-version")
        need(int.from_bytes(self.id, "little") <= target(self.bits), "high-hash")
        need(self.time <= now + net["ahead"], "time-too-new")
        need(len(self.raw) <= net["max_block"], "bad-blk-length")
        ids = [tx.id for tx in self.txs]
        need(merkle(ids) == self.root, "bad-txnmrklroot")
        need(len(set(ids)) == len(ids), "bad-txns-duplicate")
        for tx in self.txs:
            tx.check()

    def connect(self, parent):
        """Checks the rules that need the parent. Each block keeps its own copy of the coins."""
        self.parent, self.height = parent, parent.height + 1
        self.work = parent.work + 2**256 // (target(self.bits) + 1)
        need(self.bits == next_bits(parent), "bad-diffbits")
        need(self.time >= parent.time, "time-too-old")
        need(self.txs[0].height == self.height, "bad-cb-height")
        need(self.txs[0].paid <= net["subsidy"] + sum(tx.fee for tx in self.txs[1:]), "bad-cb-amount")
        self.coins = dict(parent.coins)
        for tx in self.txs:
            tx.apply(self.coins, self.height)


# The node

blocks = {}   # valid blocks, by id
orphans = {}  # blocks whose parent is not in blocks, by id
waiting = {}  # for the id of each missing parent, its orphans
pool = []     # unconfirmed payments, in an order in which a block can contain them


def on_start(event):
    global net, genesis, tip, pool_coins
    net = event
    genesis = tip = Block(bytes.fromhex(event["genesis"]))
    genesis.parent, genesis.height, genesis.work, genesis.coins = None, 0, 0, {}
    genesis.txs[0].apply(genesis.coins, 0)
    blocks[genesis.id], pool_coins = genesis, dict(genesis.coins)


def on_block(event):
    raw = bytes.fromhex(event["hex"])
    id = hash2(raw[:80])
    if id in blocks:
        return
    block = orphans.get(id)
    if not block:
        block = Block(raw)
        block.check()
        if block.prev in blocks:
            return adopt(block)
        orphans[id] = block
        waiting.setdefault(block.prev, []).append(block)
    while block.prev in orphans:
        block = orphans[block.prev]
    send.append({"type": "get", "to": event["from"], "id": shown(block.prev)})


def adopt(block):
    best, todo = tip, [block]
    while todo:
        block = todo.pop()
        orphans.pop(block.id, None)
        try:
            block.connect(blocks[block.prev])
        except Invalid as rule:
            print("refused block", shown(block.id)[-8:], rule)
            continue
        blocks[block.id] = block
        if block.work > best.work:
            best = block
        todo += waiting.pop(block.id, [])
    if best is not tip:
        switch(best)


def switch(best):
    global tip, pool, pool_coins
    old, new, undone = tip, best, []
    while old is not new:
        if old.height >= new.height:
            old, undone = old.parent, old.txs[1:] + undone
        else:
            new = new.parent
    candidates = undone + pool
    tip, pool, pool_coins = best, [], dict(best.coins)
    for tx in candidates:
        try:
            keep(tx)
        except Invalid:
            pass
    send.append({"type": "block", "hex": tip.raw.hex()})


def keep(tx):
    tx.apply(pool_coins, tip.height + 1)
    pool.append(tx)


def on_payment(event):
    r = Reader(bytes.fromhex(event["hex"]))
    tx = Tx(r)
    r.end()
    tx.check()
    keep(tx)
    send.append({"type": "payment", "hex": event["hex"]})


def on_get(event):
    block = blocks.get(bytes.fromhex(event["id"])[::-1])
    if block:
        send.append({"type": "block", "to": event["from"], "hex": block.raw.hex()})


def on_tick(event):
    send.append({"type": "block", "hex": tip.raw.hex()})


def on_mine(event):
    txs, size = [], 300  # room for the header and the coinbase
    for tx in pool:
        size += len(tx.raw)
        if size > net["max_block"]:
            break
        txs.append(tx)
    extra, reward = bytes.fromhex(event["extra"]), net["subsidy"] + sum(tx.fee for tx in txs)
    coinbase = b"\2" + varint(tip.height + 1) + varint(len(extra)) + extra + b"\1" + struct.pack("<Q", reward) + bytes.fromhex(net["address"]) + b"\0"
    root, bits = merkle([hash2(coinbase)] + [tx.id for tx in txs]), next_bits(tip)
    start, goal = struct.pack("<I32s32sII", 1, tip.id, root, max(now, tip.time), bits), target(bits)
    for nonce in range(event["tries"]):
        header = start + struct.pack("<I", nonce)
        if int.from_bytes(hash2(header), "little") <= goal:
            return adopt(Block(header + varint(1 + len(txs)) + coinbase + b"".join(tx.raw for tx in txs)))


handlers = {"start": on_start, "block": on_block, "get": on_get, "payment": on_payment, "tick": on_tick, "mine": on_mine}

for line in iter(events.readline, ""):
    event, send = json.loads(line), []
    now = event["now"]
    try:
        handlers.get(event["type"], lambda event: None)(event)
    except Invalid as rule:
        print("refused", event["type"], "in turn", event["turn"], rule)
    print(json.dumps({"turn": event["turn"], "tip": shown(tip.id), "send": send}), flush=True)
