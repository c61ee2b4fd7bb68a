/** The services and checks of the local node, below {@code /v1/agent/}. */
@NullMarked
package io.paceline.http.agent;

import org.jspecify.annotations.NullMarked;
