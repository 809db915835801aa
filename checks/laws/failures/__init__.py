"""LAW checks on failures, consistency and availability SLOs.

The codes are LAW010 to LAW019, LAW027, LAW028, LAW100 to LAW109, LAW120 to LAW129 and LAW150 to LAW159.
"""
