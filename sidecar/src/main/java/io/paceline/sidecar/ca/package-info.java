/** Issues gateway certificates for {@code paceline tls}. An agent never loads this package. */
@NullMarked
package io.paceline.sidecar.ca;

import org.jspecify.annotations.NullMarked;
