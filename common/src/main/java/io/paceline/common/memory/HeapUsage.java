package io.paceline.common.memory;

/**
 * The state of one share of the heap.
 *
 * @param bytes what is charged to it
 * @param utilizationPercent reaches 100 when the largest sender can add nothing more
 */
public record HeapUsage(HeapShare share, long bytes, int utilizationPercent) {}
