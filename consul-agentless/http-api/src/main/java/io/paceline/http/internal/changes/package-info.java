/** Streams members, services and history as server-sent events at {@code /v1/paceline/changes}. */
@NullMarked
package io.paceline.http.internal.changes;

import org.jspecify.annotations.NullMarked;
