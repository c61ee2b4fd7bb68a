/** Client identities, permissions and audit logging (decision 10). */
@NullMarked
package io.paceline.http.internal.access;

import org.jspecify.annotations.NullMarked;
