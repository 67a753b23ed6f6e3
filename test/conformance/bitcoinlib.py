# Calls a node with Debian's python3-bitcoinlib. Each line of the input is a call, and each line of the output is its
# result, both in JSON.
import json
import sys

import bitcoin.rpc
from bitcoin.core import COutPoint, b2lx, lx

bitcoin.SelectParams('regtest')
proxy = bitcoin.rpc.Proxy(service_url=sys.argv[1])
raw = bitcoin.rpc.RawProxy(service_url=sys.argv[1])


def gettxout(txid, n):
    found = proxy.gettxout(COutPoint(lx(txid), n))
    return {'value': found['txout'].nValue, 'bestblock': b2lx(found['bestblock']), 'script': found['txout'].scriptPubKey.hex()}


# Methods for which Proxy has functions, whose results have the library's own types.
typed = {
    'getbestblockhash': lambda: b2lx(proxy.getbestblockhash()),
    'getblockcount': proxy.getblockcount,
    'getblockhash': lambda height: b2lx(proxy.getblockhash(height)),
    'getmininginfo': proxy.getmininginfo,
    'Proxy.gettxout': gettxout,  # in addition to RawProxy's gettxout, which returns more fields
}


def ask(method, args):
    if method in typed:
        return {'known': True, 'result': typed[method](*args)}
    return {'known': False, 'result': getattr(raw, method)(*args)}


for line in sys.stdin:
    question = json.loads(line)
    try:
        answer = ask(question['method'], question['args'])
    except bitcoin.rpc.JSONRPCError as e:
        answer = {'known': type(e) is not bitcoin.rpc.JSONRPCError, 'error': '%d: %s' % (e.error['code'], e.error['message'])}
    print(json.dumps(answer, default=str), flush=True)
