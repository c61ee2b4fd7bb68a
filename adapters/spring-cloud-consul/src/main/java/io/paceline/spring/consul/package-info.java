/**
 * Spring Cloud Consul 5 on an embedded node: the application needs neither Consul nor an agent. It
 * configures itself when it is on the class path.
 */
@NullMarked
package io.paceline.spring.consul;

import org.jspecify.annotations.NullMarked;
