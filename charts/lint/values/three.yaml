# Three validators, none elsewhere, and two relays.
validators: { replicas: 3 }
relays: { replicas: 2 }
