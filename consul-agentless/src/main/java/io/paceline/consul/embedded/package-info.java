/** The running client and registration, with the operations that only a member needs. */
@NullMarked
package io.paceline.consul.embedded;

import org.jspecify.annotations.NullMarked;
