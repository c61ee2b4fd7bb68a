/** Restricts the addresses that client-registered health checks may connect to. */
@NullMarked
package io.paceline.http.internal.checks;

import org.jspecify.annotations.NullMarked;
