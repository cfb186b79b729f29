# <source alerts.yaml>
