package io.quorate.bench.chart;

/** A value at a time. It is NaN if it is unknown. */
public record Sample(double second, double value) {}
