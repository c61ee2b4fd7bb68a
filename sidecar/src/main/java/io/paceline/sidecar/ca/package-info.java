/** Issues gateway certificates for {@code paceline tls}. An agent never loads it. */
@NullMarked
package io.paceline.sidecar.ca;

import org.jspecify.annotations.NullMarked;
