package api_test

import (
	"go/token"
	"go/types"
	"iter"
	"slices"
	"strings"
)

// exportMark begins the merged names that a user can write. It is a capital letter, so go/types takes them for
// exported, and it is not in ASCII, so messages can drop it again.
const exportMark = "Ω"

// A merger copies a module's API into a single package, in which internal types are unexported.
//
// apidiff compares a type of another package only by its name. Within one package, it follows every use of an
// unexported type, compares its fields and methods, and lets its name change. That is the rule for internal types.
type merger struct {
	from   *module
	into   *types.Package
	copies map[types.Type]types.Type // of defined types and type parameters, which can refer to themselves
}

func merge(from *module) *types.Package {
	m := merger{from: from, into: types.NewPackage("api", "api"), copies: map[types.Type]types.Type{}}
	for importPath := range from.files {
		scope := must(from.Import(importPath)).Scope()
		for _, name := range scope.Names() {
			if object := scope.Lookup(name); m.isPromised(object) {
				m.into.Scope().Insert(m.object(object))
			}
		}
	}
	return m.into
}

// isPromised reports whether a user can write the name of a package-level object of the module.
func (m merger) isPromised(object types.Object) bool {
	importPath := object.Pkg().Path()
	return object.Exported() && m.from.contains(importPath) && !isInternal(importPath)
}

func (m merger) name(object types.Object) string {
	name := object.Pkg().Path() + "." + object.Name()
	if m.isPromised(object) {
		return exportMark + name
	}
	return name
}

// withoutExportMarks restores the names in a message about merged packages.
func withoutExportMarks(message string) string { return strings.ReplaceAll(message, exportMark, "") }

func (m merger) object(object types.Object) types.Object {
	name := m.name(object)
	copied := m.copy(object.Type())
	switch object := object.(type) {
	case *types.Const:
		return types.NewConst(token.NoPos, m.into, name, copied, object.Val())
	case *types.Func:
		return types.NewFunc(token.NoPos, m.into, name, copied.(*types.Signature))
	case *types.TypeName:
		if object.IsAlias() {
			return types.NewTypeName(token.NoPos, m.into, name, copied)
		}
		return copied.(*types.Named).Obj()
	}
	return types.NewVar(token.NoPos, m.into, name, copied)
}

func (m merger) copy(t types.Type) types.Type {
	t = types.Unalias(t)
	if copied := m.copies[t]; copied != nil {
		return copied
	}
	switch t := t.(type) {
	case *types.Array:
		return types.NewArray(m.copy(t.Elem()), t.Len())
	case *types.Chan:
		return types.NewChan(t.Dir(), m.copy(t.Elem()))
	case *types.Interface:
		return types.NewInterfaceType(each(t.ExplicitMethods(), m.method), each(t.EmbeddedTypes(), m.copy))
	case *types.Map:
		return types.NewMap(m.copy(t.Key()), m.copy(t.Elem()))
	case *types.Named:
		return m.named(t)
	case *types.Pointer:
		return types.NewPointer(m.copy(t.Elem()))
	case *types.Signature:
		return m.signature(t)
	case *types.Slice:
		return types.NewSlice(m.copy(t.Elem()))
	case *types.Struct:
		return m.structure(t)
	case *types.TypeParam:
		return m.typeParam(t)
	}
	return t // a basic type, or a constraint's union, which apidiff ignores
}

// named copies the module's defined types. It also copies the generic types of other modules, such as iter.Seq,
// because apidiff would ignore their arguments.
func (m merger) named(t *types.Named) types.Type {
	if t.TypeArgs().Len() > 0 {
		return must(types.Instantiate(nil, m.copy(t.Origin()), each(t.TypeArgs().Types(), m.copy), false))
	}
	isOwn := t.Obj().Pkg() != nil && m.from.contains(t.Obj().Pkg().Path())
	if !isOwn && t.TypeParams().Len() == 0 {
		return t
	}
	copied := types.NewNamed(types.NewTypeName(token.NoPos, m.into, m.name(t.Obj()), nil), nil, nil)
	m.copies[t] = copied
	copied.SetTypeParams(each(t.TypeParams().TypeParams(), m.typeParam))
	copied.SetUnderlying(m.copy(t.Underlying()))
	for method := range t.Methods() {
		copied.AddMethod(m.method(method))
	}
	return copied
}

func (m merger) typeParam(t *types.TypeParam) *types.TypeParam {
	if copied := m.copies[t]; copied != nil {
		return copied.(*types.TypeParam)
	}
	copied := types.NewTypeParam(types.NewTypeName(token.NoPos, m.into, t.Obj().Name(), nil), nil)
	m.copies[t] = copied
	copied.SetConstraint(m.copy(t.Constraint()))
	return copied
}

func (m merger) structure(t *types.Struct) *types.Struct {
	var tags []string
	for i := range t.NumFields() {
		tags = append(tags, t.Tag(i))
	}
	return types.NewStruct(each(t.Fields(), m.variable), tags)
}

func (m merger) signature(t *types.Signature) *types.Signature {
	return types.NewSignatureType(
		m.receiver(t),
		each(t.RecvTypeParams().TypeParams(), m.typeParam),
		each(t.TypeParams().TypeParams(), m.typeParam),
		types.NewTuple(each(t.Params().Variables(), m.variable)...),
		types.NewTuple(each(t.Results().Variables(), m.variable)...),
		t.Variadic(),
	)
}

// receiver returns nil for a function, and for the method of an interface literal, which NewInterfaceType completes.
func (m merger) receiver(t *types.Signature) *types.Var {
	if t.Recv() == nil {
		return nil
	}
	if _, isLiteral := t.Recv().Type().(*types.Interface); isLiteral {
		return nil
	}
	return m.variable(t.Recv())
}

func (m merger) method(f *types.Func) *types.Func {
	return types.NewFunc(token.NoPos, m.into, f.Name(), m.signature(f.Signature()))
}

func (m merger) variable(v *types.Var) *types.Var {
	if v.IsField() {
		return types.NewField(token.NoPos, m.into, v.Name(), m.copy(v.Type()), v.Embedded())
	}
	return types.NewParam(token.NoPos, m.into, v.Name(), m.copy(v.Type()))
}

// each returns the results of f for all values.
func each[T any](values iter.Seq[T], f func(T) T) []T {
	results := slices.Collect(values)
	for i, value := range results {
		results[i] = f(value)
	}
	return results
}
