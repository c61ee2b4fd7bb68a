/**
 * Consul's filter expressions ({@code ?filter=}), the subset of go-bexpr that service discovery
 * clients use: {@code Service.Meta.version == "2" and "blue" in Service.Tags}.
 */
@NullMarked
package io.paceline.http.filter;

import org.jspecify.annotations.NullMarked;
