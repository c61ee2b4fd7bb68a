/** {@code /v1/event/}: Serf's user events in Consul's form. */
@NullMarked
package io.paceline.http.events;

import org.jspecify.annotations.NullMarked;
