// SPDX-License-Identifier: GPL-2.0

package main

import (
	"reflect"
	"slices"
	"strings"
)

// revisions maps etcd's numbering to ours, which has gaps.
type revisions struct {
	ours   []int64 // by etcd's revision: the one that made the same change here
	latest int64   // the highest that any gateway has reported
}

func (m *revisions) current() int64 { return int64(len(m.ours) - 1) }

// toOurs translates a field of a request.
func (m *revisions) toOurs(revision int64) int64 {
	switch {
	case revision <= 0:
		return revision
	case revision > m.current():
		return m.latest + revision - m.current()
	}
	return m.ours[revision]
}

// lastAlias returns the last of our revisions that shows the same keys as etcd's.
func (m *revisions) lastAlias(revision int64) int64 {
	if revision == m.current() {
		return m.latest
	}
	return m.ours[revision+1] - 1
}

// toEtcd translates a field of an answer. Only a header may name a revision in a gap: other
// fields become negative then, and match nothing.
func (m *revisions) toEtcd(revision int64, header bool) int64 {
	i, found := slices.BinarySearch(m.ours, revision)
	switch {
	case found:
		return int64(i)
	case header:
		return int64(i - 1)
	}
	return -revision
}

// eachRevision visits every field of a message whose name ends in Revision.
func eachRevision(m message, visit func(name string, revision *int64)) {
	walk(reflect.ValueOf(m), visit)
}

type field struct {
	index int
	name  string
}

var fieldsOf = map[reflect.Type][]field{} // those that hold revisions or messages

func walk(v reflect.Value, visit func(string, *int64)) {
	switch v.Kind() {
	case reflect.Pointer, reflect.Interface:
		walk(v.Elem(), visit)
	case reflect.Slice:
		for i := range v.Len() {
			walk(v.Index(i), visit)
		}
	case reflect.Struct:
		for _, f := range fields(v.Type()) {
			if inner := v.Field(f.index); inner.Kind() == reflect.Int64 {
				visit(f.name, inner.Addr().Interface().(*int64))
			} else {
				walk(inner, visit)
			}
		}
	}
}

func fields(t reflect.Type) []field {
	list, known := fieldsOf[t]
	if known {
		return list
	}
	for i := range t.NumField() {
		f := t.Field(i)
		kind := f.Type.Kind()
		if kind == reflect.Slice {
			kind = f.Type.Elem().Kind()
		}
		if kind == reflect.Pointer || kind == reflect.Interface || kind == reflect.Struct ||
			strings.HasSuffix(f.Name, "Revision") {
			list = append(list, field{i, f.Name})
		}
	}
	fieldsOf[t] = list
	return list
}
