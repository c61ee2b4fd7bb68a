/** Who a client is, what it may do, and the record of what it did (ADR 85). */
@NullMarked
package io.paceline.http.access;

import org.jspecify.annotations.NullMarked;
