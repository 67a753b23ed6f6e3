"""Prints each mutant of a program as a line of JSON, with its name and its source. A mutant has one change."""
import ast
import json
import sys

OPERATORS = {
    ast.Lt: [ast.LtE, ast.Gt], ast.LtE: [ast.Lt, ast.Eq], ast.Gt: [ast.GtE, ast.NotEq], ast.GtE: [ast.Gt, ast.Eq],
    ast.Eq: [ast.LtE, ast.GtE], ast.In: [ast.NotIn], ast.IsNot: [ast.Is], ast.Add: [ast.Sub], ast.Sub: [ast.Add],
}


def changes(node):
    """Yields the replacements for a statement or an expression."""
    if isinstance(node, ast.Compare):
        yield from (ast.Compare(node.left, [op()], node.comparators) for op in OPERATORS.get(type(node.ops[0]), []))
    elif isinstance(node, ast.BinOp):
        yield from (ast.BinOp(node.left, op(), node.right) for op in OPERATORS.get(type(node.op), []))
    elif isinstance(node, ast.BoolOp):
        yield from node.values
    elif isinstance(node, ast.Constant) and type(node.value) is int:
        yield from (ast.Constant(node.value + step) for step in (1, -1))
    elif isinstance(node, ast.Call) and ast.unparse(node.func) in ("min", "max"):
        yield from node.args
    elif isinstance(node, ast.Expr) and isinstance(node.value, ast.Call) and ast.unparse(node.value.func) != "print":
        yield ast.Pass()
    elif isinstance(node, (ast.If, ast.AugAssign, ast.Break, ast.Continue)):
        yield ast.Pass()


source = open(sys.argv[1]).read()
lines = source.splitlines(keepends=True)
for top in ast.parse(source).body:
    for node in ast.walk(top) if isinstance(top, (ast.FunctionDef, ast.ClassDef)) else []:
        for change in changes(node):
            new = ast.unparse(change) if isinstance(change, ast.stmt) else f"({ast.unparse(change)})"
            before = "".join(lines[:node.lineno - 1]) + lines[node.lineno - 1][:node.col_offset]
            after = lines[node.end_lineno - 1][node.end_col_offset:] + "".join(lines[node.end_lineno:])
            old = ast.get_source_segment(source, node).splitlines()[0]
            name = f"{node.lineno}:{node.col_offset + 1} {old} → {ast.unparse(change)}"
            print(json.dumps({"name": name, "source": before + new + after}))
