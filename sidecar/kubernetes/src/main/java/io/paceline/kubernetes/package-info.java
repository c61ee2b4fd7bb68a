/**
 * Registers the annotated pods of one Kubernetes node. Start with {@link
 * io.paceline.kubernetes.KubernetesPods}. Not public API.
 */
@NullMarked
package io.paceline.kubernetes;

import org.jspecify.annotations.NullMarked;
