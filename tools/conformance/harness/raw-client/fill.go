package main

import (
	"bytes"
	"encoding/base64"
	"encoding/json"
	"fmt"
	"reflect"

	"github.com/twmb/franz-go/pkg/kmsg"
)

// fill puts a JSON body into a request that has its defaults. Numbers may be any, also of enumerations that do not have them;
// bytes are base64. A field the request does not have is an error.
func fill(request kmsg.Request, body json.RawMessage) error {
	decoder := json.NewDecoder(bytes.NewReader(body))
	decoder.UseNumber()
	var value any
	if err := decoder.Decode(&value); err != nil {
		return err
	}
	return set(reflect.ValueOf(request).Elem(), value)
}

func set(target reflect.Value, value any) error {
	if value == nil {
		target.SetZero()
		return nil
	}
	if target.Kind() == reflect.Pointer {
		target.Set(reflect.New(target.Type().Elem()))
		return set(target.Elem(), value)
	}
	switch value := value.(type) {
	case map[string]any:
		return setFields(target, value)
	case []any:
		return setElements(target, value)
	case json.Number:
		return setNumber(target, value)
	case string:
		return setText(target, value)
	case bool:
		if target.Kind() == reflect.Bool {
			target.SetBool(value)
			return nil
		}
	}
	return misfit(target, value)
}

func misfit(target reflect.Value, value any) error {
	return fmt.Errorf("%v does not fit %s", value, target.Type())
}

func setFields(target reflect.Value, fields map[string]any) error {
	if target.Kind() != reflect.Struct {
		return misfit(target, fields)
	}
	for name, value := range fields {
		field := target.FieldByName(name)
		if !field.IsValid() {
			return fmt.Errorf("%s has no %s", target.Type(), name)
		}
		if err := set(field, value); err != nil {
			return fmt.Errorf("%s: %w", name, err)
		}
	}
	return nil
}

func setElements(target reflect.Value, values []any) error {
	if target.Kind() == reflect.Slice {
		target.Set(reflect.MakeSlice(target.Type(), len(values), len(values)))
	} else if target.Kind() != reflect.Array || target.Len() != len(values) {
		return misfit(target, values)
	}
	for index, value := range values {
		element := target.Index(index)
		if message, ok := element.Addr().Interface().(interface{ Default() }); ok {
			message.Default()
		}
		if err := set(element, value); err != nil {
			return err
		}
	}
	return nil
}

func setText(target reflect.Value, text string) error {
	switch target.Kind() {
	case reflect.String:
		target.SetString(text)
		return nil
	case reflect.Slice:
		decoded, err := base64.StdEncoding.DecodeString(text)
		target.SetBytes(decoded)
		return err
	}
	return misfit(target, text)
}

func setNumber(target reflect.Value, number json.Number) error {
	if target.CanFloat() {
		value, err := number.Float64()
		target.SetFloat(value)
		return err
	}
	value, err := number.Int64()
	switch {
	case err != nil:
		return err
	case target.CanInt():
		target.SetInt(value)
	case target.CanUint():
		target.SetUint(uint64(value))
	default:
		return misfit(target, number)
	}
	return nil
}
