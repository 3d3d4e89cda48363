//go:build jaeger

// Package jaeger pins Jaeger v2, whose query API the tracing cases use. It is never part of the product.
// Jaeger released v1 and v2 from one Go module: version v1.75.0 of the module contains Jaeger v2.12.0.
package jaeger

import _ "github.com/jaegertracing/jaeger/cmd/jaeger"
