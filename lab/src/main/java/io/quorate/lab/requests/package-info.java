/** Compares the rates of all kinds of requests with those of etcd and RheaKV. */
@NullMarked
package io.quorate.lab.requests;

import org.jspecify.annotations.NullMarked;
