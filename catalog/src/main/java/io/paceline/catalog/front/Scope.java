package io.paceline.catalog.front;

/** The datacenters that a service is requested from. */
public enum Scope {
  /** Only the member's own datacenter. */
  LOCAL,
  /** Only the linked datacenters. */
  LINKED,
  /** The member's own datacenter and the linked ones. */
  EVERYWHERE
}
