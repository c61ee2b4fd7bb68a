/** {@code /v1/paceline/changes}: members, services and history as server-sent events. */
@NullMarked
package io.paceline.http.changes;

import org.jspecify.annotations.NullMarked;
