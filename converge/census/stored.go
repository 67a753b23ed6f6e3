package census

import "encoding/json"

// StoreKey is the name under which a node keeps the result of Save in its store.
const StoreKey = "roster"

// SavedRecords decodes a result of Save, for a program that reads the store of a stopped node. It returns the records
// by the text form of their ids.
func SavedRecords(raw []byte) (map[string]Record, error) {
	var list []savedRecord
	err := json.Unmarshal(raw, &list)
	records := map[string]Record{}
	for _, s := range list {
		records[s.Name] = s.Record
	}
	return records, err
}
