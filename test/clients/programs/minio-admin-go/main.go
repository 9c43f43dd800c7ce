// Calls the methods of MinIO's admin library that standard input lists, and prints the outcome of each as one line of JSON.
package main

import (
	"context"
	"encoding/json"
	"os"
	"reflect"

	"github.com/minio/madmin-go/v3"
)

type call struct {
	AccessKey, SecretKey, Method string
	Args                         []json.RawMessage
}

func must(err error) {
	if err != nil {
		panic(err)
	}
}

// argument decodes JSON to a parameter's type. A parameter of bytes receives the JSON itself.
func argument(kind reflect.Type, given json.RawMessage) reflect.Value {
	if kind == reflect.TypeOf([]byte(nil)) {
		return reflect.ValueOf([]byte(given))
	}
	value := reflect.New(kind)
	must(json.Unmarshal(given, value.Interface()))
	return value.Elem()
}

func perform(address string, c call) map[string]any {
	client, err := madmin.New(address, c.AccessKey, c.SecretKey, false)
	must(err)
	method := reflect.ValueOf(client).MethodByName(c.Method)
	args := []reflect.Value{reflect.ValueOf(context.Background())}
	for n, given := range c.Args {
		args = append(args, argument(method.Type().In(n+1), given))
	}
	results := method.Call(args)
	if failure, failed := results[len(results)-1].Interface().(error); failed {
		if code := madmin.ToErrorResponse(failure).Code; code != "" {
			return map[string]any{"error": code}
		}
		return map[string]any{"error": failure.Error()}
	}
	if len(results) == 1 {
		return map[string]any{"value": nil}
	}
	if bytes, isBytes := results[0].Interface().([]byte); isBytes {
		return map[string]any{"value": json.RawMessage(bytes)}
	}
	return map[string]any{"value": results[0].Interface()}
}

func main() {
	madmin.MaxRetry = 1
	var calls []call
	must(json.NewDecoder(os.Stdin).Decode(&calls))
	for _, c := range calls {
		must(json.NewEncoder(os.Stdout).Encode(perform(os.Args[1], c)))
	}
}
