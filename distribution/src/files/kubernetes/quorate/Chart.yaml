apiVersion: v2
name: quorate
description: A cluster of placement drivers and stores
type: application
version: 0.10.0
appVersion: 0.10.0
