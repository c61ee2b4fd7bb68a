# /etc/paceline/paceline.yaml: the flags of `paceline agent` without dashes. `paceline validate --config FILE` checks it.
bind: 0.0.0.0:7946
join: [seed-1.example.net, seed-2.example.net]
key-file: /etc/paceline/keyring.json
service-dir: /etc/paceline/services
