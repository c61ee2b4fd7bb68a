/** The {@code /v1/event/} endpoints, which expose Serf user events in Consul's format. */
@NullMarked
package io.paceline.http.internal.events;

import org.jspecify.annotations.NullMarked;
