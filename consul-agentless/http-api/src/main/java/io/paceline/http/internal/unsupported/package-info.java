/** The parts of Consul's API that are answered with 501 and a reason. */
@NullMarked
package io.paceline.http.internal.unsupported;

import org.jspecify.annotations.NullMarked;
